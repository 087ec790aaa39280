/** Many files at once, in a session of their own: the command line's, or one aside of the editor's. */
import type { Session } from "../model/session.ts";

/** A file by the name that its answers are asked for with. */
export interface NamedText {
  readonly name: string;
  /** Undefined for stdin. */
  readonly path: string | undefined;
  readonly text: string;
}

/** Files whose answers are taken together: few enough that what was parsed for them is still there. */
const maxAtOnce = 16;

/** All are opened before the first question: who applies is found out from the folder as a whole too. */
export async function queryInBatches<Input extends NamedText, File>(
  session: Session,
  inputs: readonly Input[],
  look: (input: Input) => Promise<File>,
): Promise<File[]> {
  for (const { name, path, text } of inputs) session.open({ uri: name, path, text, version: 1 });
  session.setVisible(inputs.map(({ name }) => name));
  await Promise.all(inputs.map(({ name }) => session.settled(name)));
  const files: File[] = [];
  for (let at = 0; at < inputs.length; at += maxAtOnce) {
    const some = inputs.slice(at, at + maxAtOnce);
    // What all of them said of who applies may have raised further questions.
    await Promise.all(some.map(({ name }) => session.settled(name)));
    for (const input of some) files.push(await look(input));
  }
  return files;
}
