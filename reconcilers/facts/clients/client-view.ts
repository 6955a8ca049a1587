/** What has become of the subscribers of a primary since this controller demoted it. */
export interface Subscribers {
  /** How many have lost their connection, and with it the messages until they were back. */
  readonly disconnected: number;
  /** Those that are left receive the new primary's messages. */
  readonly isSettled: boolean;
}

/** What a probe knows about a server's clients and their users. */
export interface ClientView {
  /** Its ACL users, each with a digest of its rules and passwords; undefined where the server does not say. */
  readonly users?: Readonly<Record<string, string>>;
  readonly subscribers?: Subscribers;
}
