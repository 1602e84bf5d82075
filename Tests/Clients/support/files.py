"""Reads files that are mostly zeros."""

import errno
import os
from pathlib import Path

ZEROS = bytes(1 << 16)
# Of a run of zeros: more than any text that is searched for has in a row.
KEPT = bytes(32)


def without_zeros(path: Path) -> bytes:
    """A file with its long runs of zeros cut short: they are most of a journal and of a core."""
    pieces = [b""]
    with path.open("rb") as file:
        while piece := file.read(len(ZEROS)):
            if piece != ZEROS:
                pieces.append(piece)
                continue
            if pieces[-1] is not KEPT:
                pieces.append(KEPT)
            try:
                # Space that was allocated and never written is not even read.
                file.seek(file.tell(), os.SEEK_DATA)
            except OSError as error:
                if error.errno != errno.ENXIO:
                    raise
                break
    # Pages and batches end in zeros too.
    return b"".join(pieces).replace(bytes(256), KEPT)
