/** Calls `use` with an open resource, and closes the resource afterwards, even if `use` throws. */
export async function whileOpen<Opened extends { close(): void }, T>(
  opened: Opened,
  use: (opened: Opened) => Promise<T>,
): Promise<T> {
  try {
    return await use(opened);
  } finally {
    opened.close();
  }
}
