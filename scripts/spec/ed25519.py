"""Section 3: Ed25519, slow and plain."""
import functools
import hashlib

P = 2**255 - 19
L = 2**252 + 27742317777372353535851937790883648493
D = -121665 * pow(121666, -1, P) % P
IDENTITY = (0, 1, 1, 0)


def add(a, b):
    x1, y1, z1, t1 = a
    x2, y2, z2, t2 = b
    e = (y1 - x1) * (y2 - x2) % P
    f = (y1 + x1) * (y2 + x2) % P
    g = 2 * t1 * t2 * D % P
    h = 2 * z1 * z2 % P
    i, j, k, m = f - e, h - g, h + g, f + e
    return i * j % P, k * m % P, j * k % P, i * m % P


@functools.lru_cache(maxsize=64)
def doublings(point):
    """Returns the list in which times keeps the point's multiples by 1, 2, 4 and so on."""
    return [point]


def times(n, point):
    result, doubled = IDENTITY, doublings(point)
    for bit in range(n.bit_length()):
        if bit == len(doubled):
            doubled.append(add(doubled[-1], doubled[-1]))
        if n >> bit & 1:
            result = add(result, doubled[bit])
    return result


def same(a, b):
    return (a[0] * b[2] - b[0] * a[2]) % P == 0 and (a[1] * b[2] - b[1] * a[2]) % P == 0


@functools.lru_cache(maxsize=64)
def decode_point(encoded):
    """Returns the point, or None; y of p or more is reduced."""
    number = int.from_bytes(encoded, "little")
    sign, y = number >> 255, (number & (2**255 - 1)) % P
    square = (y * y - 1) * pow(D * y * y + 1, -1, P) % P
    x = pow(square, (P + 3) // 8, P)
    if x * x % P != square:
        x = x * pow(2, (P - 1) // 4, P) % P
    if x * x % P != square:
        return None
    if x & 1 != sign:
        x = -x % P
    return x, y, 1, x * y % P


def canonical(encoded):
    number = int.from_bytes(encoded, "little")
    sign, y = number >> 255, number & (2**255 - 1)
    return y < P and not (sign and y in (1, P - 1))


BASE = decode_point((4 * pow(5, -1, P) % P).to_bytes(32, "little"))


@functools.cache
def holds(wire, message, signature):
    if len(wire) != 33 or wire[0] != 1 or len(signature) != 64:
        return False
    key, r, s = wire[1:], signature[:32], int.from_bytes(signature[32:], "little")
    if s >= L or not canonical(r):
        return False
    point_r, point_a = decode_point(r), decode_point(key)
    if point_r is None or point_a is None or same(times(8, point_r), IDENTITY):
        return False
    k = int.from_bytes(hashlib.sha512(r + key + message).digest(), "little") % L
    return same(times(8 * s, BASE), times(8, add(point_r, times(k, point_a))))


@functools.cache
def registrable(wire):
    point = decode_point(wire[1:])
    return (len(wire) == 33 and wire[0] == 1 and canonical(wire[1:]) and point is not None
            and not same(times(8, point), IDENTITY) and same(times(L, point), IDENTITY))


def public_of(seed):
    h = bytearray(hashlib.sha512(seed).digest()[:32])
    h[0] &= 248
    h[31] = h[31] & 127 | 64
    x, y, z, _ = times(int.from_bytes(h, "little"), BASE)
    inverse = pow(z, -1, P)
    x, y = x * inverse % P, y * inverse % P
    return b"\x01" + (y | (x & 1) << 255).to_bytes(32, "little")
