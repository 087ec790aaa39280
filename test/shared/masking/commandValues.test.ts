import { expect, test } from "vitest";
import { hideLogin, mustHideSetValue } from "../../../shared/masking/commandValues.ts";

test.each([
  ["image.tag", "1.2.3", false],
  ["replicas", "3", false],
  ["auth.enabled", "true", false],
  ["mode", "rendered-nowhere", true],
  ["db.password", "1.2.3", true],
  ["pin.secret", "12", true],
  ["url", "postgres://ann:pw@db/shop", true],
])("--set %s=%s is hidden: %s", (name, text, isHidden) => {
  expect(mustHideSetValue(name, text, ["example.test/web:1.2.3", "postgres://ann:pw@db/shop"])).toBe(isHidden);
});

test.each([
  ["oci://ann:p@ss@host:5000/web@sha256:1", "oci://host:5000/web@sha256:1"],
  ["--repo=https://host/a?token=1", "--repo=https://host/a"],
  ["ann@host?", "ann@host?"],
])("%s is shown as %s", (text, shown) => {
  expect(hideLogin(text)).toBe(shown);
});
