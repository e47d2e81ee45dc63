"""Section 7: the tree."""
from ids import sha256


def leaf_hash(entry):
    return sha256(b"\x00", entry)


def root_of(leaves):
    if not leaves:
        return sha256()
    if len(leaves) == 1:
        return leaves[0]
    k = 1
    while 2 * k < len(leaves):
        k *= 2
    return sha256(b"\x01", root_of(leaves[:k]), root_of(leaves[k:]))


def proof_of(index, leaves):
    if len(leaves) == 1:
        return []
    k = 1
    while 2 * k < len(leaves):
        k *= 2
    if index < k:
        return proof_of(index, leaves[:k]) + [root_of(leaves[k:])]
    return proof_of(index - k, leaves[k:]) + [root_of(leaves[:k])]


def included(leaf, index, size, root, proof):
    """Checks an inclusion proof by RFC 6962, section 2.1.1."""
    def climb(index, size, proof):
        if size == 1 or not proof:
            return leaf if size == 1 and not proof else None
        k = 1 << (size - 1).bit_length() - 1
        if index < k:
            left, right = climb(index, k, proof[:-1]), proof[-1]
        else:
            left, right = proof[-1], climb(index - k, size - k, proof[:-1])
        return left and right and sha256(b"\x01", left, right)

    return index < size and climb(index, size, proof) == root


def consistent(m, n, root_m, root_n, proof):
    """Checks a consistency proof from size m to size n by RFC 9162, section 2.1.4.2, which has the same tree."""
    if not 1 <= m <= n:
        return False
    if m == n:
        return not proof and root_m == root_n
    path = list(proof)
    if m & (m - 1) == 0:
        path.insert(0, root_m)
    if not path:
        return False
    fn, sn = m - 1, n - 1
    while fn & 1:
        fn, sn = fn >> 1, sn >> 1
    fr = sr = path[0]
    for c in path[1:]:
        if sn == 0:
            return False
        if fn & 1 or fn == sn:
            fr, sr = sha256(b"\x01", c, fr), sha256(b"\x01", c, sr)
            while fn and not fn & 1:
                fn, sn = fn >> 1, sn >> 1
        else:
            sr = sha256(b"\x01", sr, c)
        fn, sn = fn >> 1, sn >> 1
    return fr == root_m and sr == root_n and sn == 0
