"""An acquirer that shares no code with the gateway: sockets, and pyiso8583 for the messages."""

import itertools
import socket
import ssl
import threading
from collections.abc import Callable
from dataclasses import dataclass, field

import iso8583

from support.iso8583_dialects import Dialect, FrameError, Message

# Changes or withholds an answer: gets request and answer, returns the answer, frames, or None.
Twist = Callable[[Message, Message], Message | bytes | None]


def read_exactly(connection: socket.socket, count: int) -> bytes:
    content = b""
    while len(content) < count:
        part = connection.recv(count - len(content))
        if not part:
            raise EOFError
        content += part
    return content


def encode(message: Message) -> bytes:
    return Dialect().frame(Dialect().encode(message), is_answer=True)


@dataclass
class Host:
    """Answers every message like a host that approves everything, and remembers all of them."""

    dialect: Dialect = field(default_factory=Dialect)
    # With it only twists may send: a connection's TLS belongs to its thread.
    tls: ssl.SSLContext | None = None
    received: list[Message] = field(default_factory=list)
    # Messages that could not be decoded, or had a wrong form.
    complaints: list[str] = field(default_factory=list)

    def __post_init__(self) -> None:
        self._lock = threading.Lock()
        self._twists: list[tuple[str, Twist]] = []
        self._connections: list[socket.socket] = []
        self._approvals = itertools.count(1)
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def close(self) -> None:
        self._listener.close()
        self.disconnect()

    def disconnect(self) -> None:
        with self._lock:
            for connection in self._connections:
                try:
                    connection.shutdown(socket.SHUT_RDWR)
                except OSError:
                    pass

    def send(self, content: bytes) -> None:
        """Sends unsolicited bytes to all connections."""
        with self._lock:
            for connection in self._connections:
                try:
                    connection.sendall(content)
                except OSError:
                    pass

    def frame(self, message: Message) -> bytes:
        return self.dialect.frame(self.dialect.encode(message), is_answer=True)

    def twist(self, message_type: str, twist: Twist) -> None:
        """Does something else with the answer to the next message of a type."""
        with self._lock:
            self._twists.append((message_type, twist))

    def about(self, rrn: str) -> list[Message]:
        """The received messages of a movement, in order."""
        with self._lock:
            return [message for message in self.received if message.get("37") == rrn]

    def of_amount(self, amount: int) -> list[Message]:
        """The requests for an amount and everything that followed them, in order."""
        with self._lock:
            references = {
                message["37"]
                for message in self.received
                if message["t"] in ("0100", "0200") and int(message["4"]) == amount
            }
            return [message for message in self.received if message.get("37") in references]

    def _accept(self) -> None:
        while True:
            try:
                connection, _ = self._listener.accept()
            except OSError:
                return
            if self.tls:
                connection = self.tls.wrap_socket(
                    connection, server_side=True, do_handshake_on_connect=False
                )
            with self._lock:
                self._connections.append(connection)
            threading.Thread(target=self._serve, args=[connection], daemon=True).start()

    def _serve(self, connection: socket.socket) -> None:
        try:
            with connection:
                while True:
                    answer = self._answer(lambda count: read_exactly(connection, count))
                    if answer is not None:
                        connection.sendall(
                            answer if isinstance(answer, bytes) else self.frame(answer)
                        )
        except (OSError, EOFError):
            # The gateway was killed, or the test has closed the host.
            pass
        finally:
            with self._lock:
                if connection in self._connections:
                    self._connections.remove(connection)

    def _answer(self, read: Callable[[int], bytes]) -> Message | bytes | None:
        try:
            content = self.dialect.read_frame(read, is_answer=False)
            # The gateway's sign of life.
            if not content:
                return None
            message = self.dialect.decode(content)
        except (iso8583.DecodeError, iso8583.EncodeError, FrameError) as error:
            self.complaints.append(str(error))
            return None
        with self._lock:
            self.received.append(message)
            twist = next((item for item in self._twists if item[0] == message["t"]), None)
            if twist:
                self._twists.remove(twist)
        if message["t"][2] in "13":
            return None
        answer = self.dialect.approve(message, next(self._approvals))
        return twist[1](message, answer) if twist else answer
