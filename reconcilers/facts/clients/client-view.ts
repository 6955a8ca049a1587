/** The permissions of a Redis ACL user, or of one of its selectors, as ACL LIST prints them. */
export interface Rights {
  /** Such as `-@all` and `+get`. A later rule overrides an earlier one. */
  readonly commands: readonly string[];
  /** Such as `~app:*` and `%R~*`. */
  readonly keys: readonly string[];
  /** Such as `&news`. */
  readonly channels: readonly string[];
  /** The databases that Valkey restricts it to; absent: all. */
  readonly databases?: readonly string[];
}

export interface AclUser {
  readonly isEnabled: boolean;
  /** A digest of each password's hash. `any`: the user has `nopass`. */
  readonly passwords: readonly string[] | 'any';
  /** Its own rules, then its selectors, then those of its roles. */
  readonly rights: readonly Rights[];
  /** It is a member of an ACL role (Valkey 9.2 and later). */
  readonly hasRoles?: true;
  /** Flags that grant nothing, such as `skip-sanitize-payload`. */
  readonly flags: readonly string[];
}

export type AclUsers = Readonly<Record<string, AclUser>>;

/** The commands of each ACL category, by its name without the @. */
export type Categories = Readonly<Record<string, readonly string[]>>;

/** What a probe knows about a server's clients and their users. */
export interface ClientView {
  /** The server's ACL users, except the `understudy-replica-*` users. undefined if the server does not list them. */
  readonly users?: AclUsers;
  /** It has a `requirepass`, although the group has no password. */
  readonly hasRequirepass?: boolean;
  /**
   * The users of its connected clients. Read only before a planned move, and only if another node would lock some out.
   */
  readonly connectedUsers?: readonly string[];
  /** Read only before a planned move, and only if the command rules of two users cannot be compared without them. */
  readonly categories?: Categories;
}
