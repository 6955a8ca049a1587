const remedies: Readonly<Record<string, string>> = {
  ENOSPC: 'Its file system has no free blocks or inodes: free some (df -h, df -i).',
  EDQUOT: 'The disk quota is used up: raise it, or delete files.',
  EROFS: "Its file system is read-only: check the mount, dmesg and the service's ReadWritePaths=.",
  EBUSY: 'The file is a mount point, which cannot be replaced: mount its directory instead.',
  EIO: 'Its disk reports I/O errors: see dmesg.',
  ENOENT: 'The file or its directory does not exist on this machine.',
};

/**
 * Returns advice for the errno of a failed file write. `ifDenied`: the caller's advice on who needs which permission.
 */
export function writeRemedy<T>(errno: string | undefined, ifDenied: T): T | string {
  if (errno === 'EACCES' || errno === 'EPERM') return ifDenied;
  return remedies[errno ?? ''] ?? 'Check the path, its permissions and its file system.';
}
