/** Tells the editor about a credential plugin that waits for the user. One that answers at once is never shown. */

import { type Connection, MessageType, ShowMessageNotification } from "vscode-languageserver";
import type { NotificationType } from "../../../shared/messages.ts";
import {
  cancelSignInNotification,
  signInEndedNotification,
  signInFailedNotification,
  signInWaitsNotification,
  type WaitingSignIn,
} from "../../../shared/protocol/signIn.ts";
import { toSanitizedLine } from "../../../shared/util/text.ts";
import type { SignIn, SignInFailure, SignInHost, SignInObserver } from "../../io/cluster/ports.ts";

/** A plugin may print a warning, and then go on by itself. */
const delayAfterTextMs = 1_500;
/** A plugin that says nothing may have opened a browser. */
const delayWhileSilentMs = 10_000;
const maxKeptCharacters = 8_000;

/** `onSignedIn` is called after a sign-in that took so long that reads may have given up. */
export function createEditorSignIn(
  connection: Pick<Connection, "sendNotification" | "onNotification">,
  isOwnExtension: boolean,
  onSignedIn: () => void,
): SignInHost {
  const runningById = new Map<number, SignIn>();
  /** A failing plugin is retried in the background, and its advice is shown only once until it succeeds. */
  const shownStepsByContext = new Map<string, string>();
  let lastId = 0;
  connection.onNotification(cancelSignInNotification, ({ id }: { id: number }) => runningById.get(id)?.cancel());

  /** Other editors get `plainText` as a standard message. A notification fails only if the editor is gone. */
  function send<Params>(type: NotificationType<Params>, params: Params, plainText?: string): void {
    if (isOwnExtension) connection.sendNotification(type, params).catch(() => undefined);
    else if (plainText !== undefined)
      connection
        .sendNotification(ShowMessageNotification.method, { type: MessageType.Warning, message: plainText })
        .catch(() => undefined);
  }

  function showFailure(context: string, { problem, nextStep, command }: SignInFailure): void {
    if (shownStepsByContext.get(context) === nextStep) return;
    shownStepsByContext.set(context, nextStep);
    const text = toSanitizedLine(`Not signed in to ${context}. ${nextStep}. The plugin ${problem}`);
    send(signInFailedNotification, { text, command }, text);
  }

  function observe(signIn: SignIn): SignInObserver {
    const id = ++lastId;
    const { context } = signIn;
    let output = "";
    let isShown = false;
    function show(): void {
      isShown = true;
      const message = readPluginMessage(output);
      const plainText = toSanitizedLine(`Sign in to ${context}: ${message.text}`);
      send(signInWaitsNotification, { id, context: toSanitizedLine(context), ...message }, plainText);
    }
    let timer = setTimeout(show, delayWhileSilentMs);
    runningById.set(id, signIn);
    return {
      onText(text) {
        const isFirst = output === "";
        output = (output + text).slice(-maxKeptCharacters);
        // Another editor cannot replace a message, so it gets one when the plugin pauses.
        if (!isFirst && isOwnExtension) return isShown ? show() : undefined;
        clearTimeout(timer);
        timer = setTimeout(show, delayAfterTextMs);
      },
      onEnd(outcome) {
        clearTimeout(timer);
        runningById.delete(id);
        if (isShown) send(signInEndedNotification, { id });
        if (outcome.state === "failed") showFailure(context, outcome);
        if (outcome.state !== "signedIn") return;
        shownStepsByContext.delete(context);
        if (isShown) onSignedIn();
      },
    };
  }

  return { isAttended: true, getTerminal: () => undefined, observe };
}

/** A device code follows the word "code" at once, or the colon that ends its sentence. */
const deviceCodePattern = /[Cc]ode(?: is|[a-z ]{1,60}:)?[ :="']{1,4}([A-Z\d][A-Z\d-]{3,30})\b/g;

/** Takes the last address and code, since warnings with links come first, and a new code replaces an expired one. */
export function readPluginMessage(output: string): Pick<WaitingSignIn, "text" | "address" | "code"> {
  const text = toSanitizedLine(output).trim();
  const address = text.match(/https?:\/\/[^\s"'<>]*[^\s"'<>.,;:!)\]]/g)?.at(-1);
  const code = [...text.matchAll(deviceCodePattern)].at(-1)?.[1];
  return { text: text || "its plugin is still running, and may have opened your browser.", address, code };
}
