"""The local copy of a configuration, in the same format as that of the Java SDK."""

import hashlib
import os
import tempfile
from pathlib import Path
from urllib.parse import quote

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM

from ._transport import log
from .v1.config_pb2 import ClientConfig

_VERSION = b"\x01"
_SALT_BYTES = _NONCE_BYTES = 12
_HEAD_BYTES = len(_VERSION) + _SALT_BYTES + _NONCE_BYTES
_ITERATIONS = 100_000


class LocalCopy:
    """A file that is encrypted and authenticated with AES-256-GCM. Its methods block, and only log their failures.

    The file consists of a version byte, a salt, a nonce, and the encrypted message. The namespace's path is
    authenticated too, so that another namespace's file is rejected.
    """

    def __init__(self, folder: str | Path, path: str, secret: str) -> None:
        self.file = Path(folder, quote(path, safe="") + ".config")
        self._path = path.encode()
        self._password = ("althing" + secret).encode()
        self._salt = os.urandom(_SALT_BYTES)
        # Deriving a key is slow, so all writes share one.
        self._writing: AESGCM | None = None

    def read(self) -> ClientConfig | None:
        """Returns None if there is no usable copy."""
        try:
            data = self.file.read_bytes()
            if len(data) < _HEAD_BYTES or not data.startswith(_VERSION):
                raise InvalidTag
            salt, nonce = data[1 : 1 + _SALT_BYTES], data[1 + _SALT_BYTES : _HEAD_BYTES]
            return ClientConfig.FromString(self._cipher(salt).decrypt(nonce, data[_HEAD_BYTES:], self._path))
        except FileNotFoundError:
            pass
        except OSError as error:
            log.warning("cannot read the local copy %s: %s", self.file, error)
        except InvalidTag:
            log.warning("the local copy %s is ignored: it is damaged, or was written with another secret", self.file)
        return None

    def write(self, config: ClientConfig) -> None:
        self._writing = self._writing or self._cipher(self._salt)
        nonce = os.urandom(_NONCE_BYTES)
        encrypted = self._writing.encrypt(nonce, config.SerializeToString(), self._path)
        try:
            _replace(self.file, _VERSION + self._salt + nonce + encrypted)
            # Version 1.1 has kept its copy in clear text.
            self.file.with_suffix(".txt").unlink(missing_ok=True)
        except OSError as error:
            log.warning("cannot save the local copy %s: %s", self.file, error)

    def _cipher(self, salt: bytes) -> AESGCM:
        return AESGCM(hashlib.pbkdf2_hmac("sha256", self._password, salt, _ITERATIONS))


def _replace(file: Path, data: bytes) -> None:
    """Writes atomically, so that a crash leaves either the old or the new file. Only its owner can read the file."""
    file.parent.mkdir(parents=True, exist_ok=True)
    descriptor, temporary = tempfile.mkstemp(dir=file.parent)
    try:
        with open(descriptor, "wb") as output:
            output.write(data)
            output.flush()
            os.fsync(descriptor)
        os.replace(temporary, file)
    finally:
        Path(temporary).unlink(missing_ok=True)
