/** The drill's test client of one Redis. Like the group's programs, it is disconnected when the primary changes. */
export interface ClientPort {
  /** Writes a key that soon expires. After 'lost' it may or may not be written. `refusal` is the server's error. */
  write(key: string): Promise<'done' | 'lost' | { readonly refusal: string }>;
  /** How many of these keys are there; undefined: no answer. */
  count(keys: readonly string[]): Promise<number | undefined>;
  close(): void;
}
