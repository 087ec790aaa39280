/**
 * Returns an error's class and stack frames for logging. Omits the message, which may quote a manifest or a credential.
 */
export function formatStackWithoutMessage(error: unknown): string {
  if (!(error instanceof Error)) return "Something other than an error was thrown";
  const frames = (error.stack ?? "").split("\n").filter((line) => /^\s+at /.test(line));
  return [`${error.name} in the server`, ...frames.map((line) => line.trim())].join("\n");
}
