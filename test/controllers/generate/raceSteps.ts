/**
 * Commits that change both a unit's spec and its files, and the order in which they arrive. They are played only where
 * they are named.
 */
import { type Json, merge } from "../manifest.ts";
import { defineChange, type Step, takeObject } from "./draft.ts";
import { printObjects } from "./print.ts";

export const orderSteps: readonly Step[] = [
  defineChange("files-before-spec", { weight: 0 }, (draft) => {
    draft.first = "files";
  }),
  defineChange("spec-before-files", { weight: 0 }, (draft) => {
    draft.first = "spec";
  }),
];

const options = { weight: 0, needs: ["done:claim-switch"] };

function setValues(name: string, place: "defaults" | "overrides", values: Json): Step {
  return defineChange(name, options, (draft) => merge(draft[place], values));
}

/**
 * A value switches the chart's claim on. Each further step changes only the chart or only the values, so it can be a
 * commit by itself.
 */
export const claimSwitchSteps: readonly Step[] = [
  defineChange("claim-switch", { weight: 0, needs: ["claim"] }, (draft) => {
    const [claim] = Object.values(
      printObjects("", takeObject(draft, "PersistentVolumeClaim"), (name) => `{{ .Values.${name} }}`),
    );
    draft.chart.templates["claim.yaml"] = `{{- if .Values.persistent }}\n${claim}{{- end }}\n`;
    draft.overrides.persistent = true;
  }),
  setValues("default-on", "defaults", { persistent: true }),
  setValues("drop-value", "overrides", { persistent: null }),
  setValues("set-renamed-value", "overrides", { durable: true }),
  defineChange("rename-switch", options, ({ chart: { templates } }) => {
    templates["claim.yaml"] = String(templates["claim.yaml"]).replace(".persistent", ".durable");
  }),
];
