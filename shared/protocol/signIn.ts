/** The messages about a credential plugin that waits for the user, or has failed. */
import type { NotificationType } from "../messages.ts";

export interface WaitingSignIn {
  readonly id: number;
  readonly context: string;
  /** What the plugin has said, on one line. It is untrusted text. */
  readonly text: string;
  /** The `http` or `https` address in that text. */
  readonly address?: string | undefined;
  readonly code?: string | undefined;
}

/** Server to client: a plugin waits, or has said more. */
export const signInWaitsNotification: NotificationType<WaitingSignIn> = "fieldOwnership/signInWaits";

/** Server to client: the plugin waits no longer. */
export const signInEndedNotification: NotificationType<{ readonly id: number }> = "fieldOwnership/signInEnded";

export interface FailedSignIn {
  readonly text: string;
  /** The command line that `text` advises. */
  readonly command?: string | undefined;
}

/** Server to client: a plugin gave no credentials. */
export const signInFailedNotification: NotificationType<FailedSignIn> = "fieldOwnership/signInFailed";

/** Client to server: stop the plugin. */
export const cancelSignInNotification: NotificationType<{ readonly id: number }> = "fieldOwnership/cancelSignIn";
