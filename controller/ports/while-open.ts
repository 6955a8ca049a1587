/** Uses something that was opened, and closes it however that ends. */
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
