#!/usr/bin/env python3
"""Lists the checks of this verifier that no vector has as its only fault.

A check is a statement that calls need, permits, two_bodies or a function named check*. Each refused vector is judged
again without each check that led to its refusal. The vector covers the check if it is then accepted, or crashes the
verifier. A different refusal does not count.
"""
import ast
import os
import pathlib
import re
import sys
import traceback

import tables

removed = None


def find_checks():
    """Yields the file name and line number of each check, with its text."""
    for path in sorted(pathlib.Path(__file__).parent.glob("*.py")):
        if path.stem in ("mutate", "vectors", "verify"):
            continue
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.Expr) and isinstance(node.value, ast.Call):
                if re.search(r"\b(need|permits|two_bodies|check\w*)$", ast.unparse(node.value.func)):
                    yield (path.name, node.lineno), ast.unparse(node)


def need(condition, reason, path=""):
    if condition:
        return
    refused = tables.Refused(reason, path)
    refused.places = {(os.path.basename(frame.f_code.co_filename), line) for frame, line in traceback.walk_stack(sys._getframe())}
    if removed not in refused.places:
        raise refused


def main():
    tables.need = need
    import vectors  # only now, so that every module imports this need

    checks, judge = dict(find_checks()), vectors.refusal
    uncovered = set(checks)

    def refusal(*call):
        global removed
        refused = judge(*call)
        for removed in uncovered & getattr(refused and (refused.__context__ or refused), "places", set()):
            try:
                covered = not judge(*call)
            except Exception:  # the check guarded a lookup
                covered = True
            if covered:
                uncovered.remove(removed)
        removed = None
        return refused

    vectors.refusal = refusal
    vectors.check_all()
    for name, line in sorted(uncovered):
        print(f"{name}:{line}: {checks[name, line]}")
    print(f"{len(checks) - len(uncovered)} of {len(checks)} checks are the only fault of a vector")


if __name__ == "__main__":
    main()
