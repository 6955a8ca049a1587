import type { Failure } from '../../reconcilers/action.ts';

type AnswerOf<Method> = Method extends (...args: never[]) => Promise<infer Answer> ? Answer : never;

/** The names of the methods whose result may be a `Failure`, so that a wrapper can refuse the call. */
type Fallible<Port> = {
  [Name in keyof Port]-?: Failure extends AnswerOf<Port[Name]> ? Name : never;
}[keyof Port];

/** Middleware for one call: either calls `send` and returns its result, or returns a failure. */
export type Intercept = <Answer extends { readonly kind: string }>(
  send: () => Promise<Answer>,
  method: string,
) => Promise<Answer | Failure>;

interface Wrapping<Port, Direct extends keyof Port> {
  /** These methods go straight to the port. */
  readonly direct: readonly Direct[];
  /** Replacement methods. The type requires one for each method that is neither in `direct` nor `Fallible`. */
  readonly replaced: NoInfer<Partial<Port> & Required<Omit<Port, Direct | Fallible<Port>>>>;
  /** Gets the calls of all other methods. */
  readonly intercept: Intercept;
}

/**
 * Returns a proxy that passes a port's calls through `intercept`, so no method is forgotten. Absent ones stay absent.
 */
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
      return (...args: unknown[]) => intercept(() => member.apply(port, args), String(name));
    },
  });
}
