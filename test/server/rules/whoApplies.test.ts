import { test } from "vitest";
import { checkDiagnostics } from "../../support/check.ts";

test("an operator's object: who applies the file of its name is asked", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ information who-applies 💡 "operator" … 2 fields
data:
  a: one
  b: two
  c: three
//- live
data:
  a: one         # @operator=Update
  b: two         # @operator=Update
  c: other     # @kubectl-edit=Update
`));

test("nobody is on record", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ information who-applies 💡 no manager
data:
  a: one
//- live
data:
  a: one
metadata:
  name: web
  namespace: shop
  labels:
    touched: yes   # @status-writer=Update/status
`));

test("a backup tool that restored the object is no applier", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
^^^^ information who-applies 💡 "gkebackup"
data:
  a: one
  b: two
//- live
data:
  a: one         # @gkebackup=Update
  b: old         # @gkebackup=Update
`));

test("an applier that is found out is not asked for", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data:
  a: one
  b: two
  c: three
//- live
data:
  a: one   # @ci
  b: two   # @ci
  c: three   # @ci
`));

test("in an assumed namespace, the live object may be another one of the same name: nothing is asked", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
metadata: { name: web }
data:
  a: one
  b: two
  c: three
//- live
data:
  other: x   # @ci
`));

test("owners unknown: nothing is asked", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data:
  a: one
//- live state=ownersUnknown
data:
  a: one
`));

test("text that does not parse", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data: [
//- live
data:
  a: one   # @operator=Update
`));

test("nothing is asked about an object that could not be read again", () =>
  checkDiagnostics(`
//- manifest manager=auto
kind: ConfigMap
data:
  a: new
  b: new
//- live state=stale context=prod
data:
  a: one   # @operator=Update
  b: one   # @operator=Update
`));
