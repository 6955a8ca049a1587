import type { Failure } from '../../reconcilers/action.ts';

type AnswerOf<Method> = Method extends (...given: never[]) => Promise<infer Answer> ? Answer : never;

/** The methods that can answer with a failure, so that a wrapper may answer in their place. */
type Fallible<Port> = {
  [Name in keyof Port]-?: Failure extends AnswerOf<Port[Name]> ? Name : never;
}[keyof Port];

/** Sends a call and returns its answer, or fails it. */
export type Intercept = <Answer extends { readonly kind: string }>(
  send: () => Promise<Answer>,
  method: string,
) => Promise<Answer | Failure>;

interface Wrapping<Port, Direct extends keyof Port> {
  /** These methods go straight to the port. */
  readonly direct: readonly Direct[];
  /** These replace the port's. The compiler asks for each method that is neither direct nor able to fail. */
  readonly replaced: NoInfer<Partial<Port> & Required<Omit<Port, Direct | Fallible<Port>>>>;
  /** Gets the calls of all other methods. */
  readonly intercept: Intercept;
}

/** Wraps every method of a port, so that a new one cannot be forgotten. A method that the port lacks stays absent. */
export function wrapPort<Port extends object, Direct extends keyof Port>(
  port: Port,
  { direct, replaced, intercept }: Wrapping<Port, Direct>,
): Port {
  const directNames = new Set<PropertyKey>(direct);
  return new Proxy(port, {
    get: (_port, name) => {
      const member: unknown = Reflect.get(port, name);
      if (typeof member !== 'function' || name in Object.prototype) return member;
      if (Object.hasOwn(replaced, name)) return Reflect.get(replaced, name);
      if (directNames.has(name)) return member.bind(port);
      return (...given: unknown[]) => intercept(() => member.apply(port, given), String(name));
    },
  });
}
