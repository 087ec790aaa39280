import { expect, test } from "vitest";
import { findRequestedSource } from "../../../support/requestedSources.ts";

test.each([
  ["", "serverSide: yes please", { nextStep: 'Use "true", "false" or "auto"' }],
  ["", "skipCRDs: true", { message: expect.stringContaining("releases.skipCRDs") }],
])(
  "the options are accepted or refused for helmDefaults {%s} and a release with {%s}",
  async (defaults, options, expected) => {
    const helmfile = `helmDefaults: {${defaults}}\nreleases:\n- {name: a, chart: oci://a.test/web, version: 1.0.0, ${options}}\n`;
    expect(await findRequestedSource({ "helmfile.yaml": helmfile }, "helmfile.yaml")).toMatchObject(expected);
  },
);
