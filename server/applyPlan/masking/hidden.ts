/** The type by which a printer demands that its input has been through the masking. */

declare const mark: unique symbol;

/** A copy made by spreading keeps the mark. */
export type Hidden<Shown> = Shown & { readonly [mark]: true };

/** Only this folder may call it, so `public.ts` does not export it. */
export function markHidden<Shown>(shown: Shown): Hidden<Shown> {
  return shown as Hidden<Shown>;
}
