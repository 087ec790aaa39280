/** What a front end offers to a credential plugin that deals with a person. */

export interface SignInHost {
  /** Whether a person can open a page or answer a question. The plugin then gets much more time. */
  readonly isAttended: boolean;
  /**
   * `input`: stdin is a terminal that the plugin may read. `session`: there is a terminal, which a plugin can open by
   * itself, but stdin is not available.
   */
  getTerminal(): "input" | "session" | undefined;
  /** Called each time that credentials are needed from a plugin. */
  observe(signIn: SignIn): SignInObserver;
}

export interface SignIn {
  readonly context: string;
  /** Stops the plugin. It is not run again until the user asks to retry. */
  cancel(): void;
}

export interface SignInObserver {
  /** Receives the plugin's stderr, without credentials and control characters other than line breaks. */
  onText(text: string): void;
  onEnd(outcome: SignInOutcome): void;
}

export type SignInOutcome = { readonly state: "signedIn" | "stopped" } | ({ readonly state: "failed" } & SignInFailure);

export interface SignInFailure {
  /** Continues a sentence whose subject is the plugin. */
  readonly problem: string;
  readonly nextStep: string;
  /** The command line that `nextStep` names. */
  readonly command?: string | undefined;
}
