/** Reports a run whose inputs are all empty. kubectl rejects such an apply, and the usual cause is a command that failed. */
import type { Gap, InputFileText, Plan } from "../../model/plan.ts";

/** Whether no input holds more than comments and document separators. */
export function areAllInputsEmpty(inputs: readonly InputFileText[]): boolean {
  return inputs.length > 0 && inputs.every(({ text }) => !/^\ufeff?[ \t]*(?!---[ \t]*$)[^\s#]/m.test(text));
}

export function withEmptyInputGap(plan: Plan): Plan {
  if (plan.unit.source.kind !== "files") return plan;
  const gap: Gap = {
    ...plan.unit.declaredAt,
    cause: "invalid-input",
    reason: "it holds no objects",
    nextStep: "Check the command that wrote it",
  };
  return { ...plan, gaps: [...plan.gaps, gap] };
}
