/** Matches a plan that has no error, warning or gap, and whose verdict is that the apply changes nothing or succeeds. */
export const allClear: RegExp = /^(?!(?:.*\n)* *[✗!?] )(?:.*\n)*(?:Nothing changes|The .*(?:will succeed|: \d+ to ))/;
