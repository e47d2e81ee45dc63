#!/usr/bin/env python3
"""A second implementation of ledger/SPEC.md, for all rules versions.

Without arguments it derives and judges the test vectors. Given a bundle and a genesis
or policy file, it verifies the bundle and prints what it proves. The exit status is 1
if a vector disagrees or the bundle is refused.

It shares no code with the ledger, needs Python 3.10 and its standard library only, and
reads its tables from the specification. Of sections 19 and 22, it computes only what restatements
affect (see restatements.py). It computes section 25 and most of section 26 (see version4.py), but not 21.3 and 24,
and cannot check ML-DSA witnesses.
"""
import argparse
import json
import pathlib
import sys

import vectors
from bundles import Bundle
from checkpoints import read_policy_file
from tables import Refused


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("bundle", nargs="?", type=pathlib.Path)
    trust = parser.add_mutually_exclusive_group()
    trust.add_argument("--genesis", type=pathlib.Path, help="the genesis file to trust")
    trust.add_argument("--policy", type=pathlib.Path, help="the policy file to trust")
    args = parser.parse_args()
    if bool(args.bundle) != bool(args.genesis or args.policy):
        parser.error("a bundle needs --genesis or --policy, and these need a bundle")
    if args.bundle:
        genesis = args.genesis and args.genesis.read_bytes()
        policy = args.policy and read_policy_file(args.policy.read_text(encoding="utf-8", errors="replace"))
        print(json.dumps(vectors.summary(Bundle(args.bundle.read_bytes(), genesis, policy)), indent=2))
        return
    vectors.check_all()
    print(f"{vectors.checks} values derived from SPEC.md agree with the vectors")


if __name__ == "__main__":
    try:
        main()
    except Refused as refused:
        sys.exit(f"refused: {refused}")
    except (vectors.Disagreement, OSError) as error:
        sys.exit(str(error))
