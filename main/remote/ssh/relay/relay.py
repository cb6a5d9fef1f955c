# Carries connections to services over standard input and output. relay-frames.ts describes the protocol, and relay.pl
# is the same program in Perl. It must run on Python 2.7 and 3.
import errno, os, select, socket, struct, sys

name, mark, window, root, owned = sys.argv[1:]
window = int(window)
header = struct.Struct("!cII")
streams = {}
output = [("\n%s\n" % mark).encode()]

# Symbolic links such as /var/run must resolve inside a container, and peer authentication expects the socket's owner.
if root != "/":
    try:
        os.chroot(root)
        os.chdir("/")
        os.setuid(os.stat(owned).st_uid)
    except EnvironmentError as error:
        sys.exit(error.strerror)


class Stream:
    def __init__(self, number, addresses, problem=""):
        self.number, self.addresses = number, addresses
        self.pending, self.credit, self.written = b"", window, 0
        self.socket = None
        self.is_open = self.is_ending = self.is_drained = False
        streams[number] = self
        self.connect_next(problem)

    def fileno(self):
        return self.socket.fileno()

    def reply(self, kind, body=b""):
        output.append(header.pack(kind, self.number, len(body)) + body)

    def close(self):
        del streams[self.number]
        if self.socket:
            self.socket.close()

    def connect_next(self, problem):
        while self.addresses:
            family, address = self.addresses.pop(0)
            try:
                self.socket = socket.socket(family)
                self.socket.setblocking(False)
                if family != socket.AF_UNIX:
                    self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                return self.socket.connect(address)
            except EnvironmentError as error:
                if error.errno == errno.EINPROGRESS:
                    return
                problem = error.strerror or str(error)
        self.close()
        self.reply(b"F", problem.encode())

    def finish_connecting(self):
        code = self.socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        if code:
            return self.connect_next(os.strerror(code))
        self.is_open = True
        self.reply(b"O")

    def write(self):
        try:
            count = self.socket.send(self.pending) if self.pending else 0
            if self.is_ending and count == len(self.pending):
                self.socket.shutdown(socket.SHUT_WR)
        except EnvironmentError as error:
            # As sshd does, discard what a service no longer takes. Its last answer can still be read.
            count = 0 if error.errno == errno.EAGAIN else len(self.pending)
        self.pending = self.pending[count:]
        self.written += count
        if self.written >= window // 4:
            self.reply(b"W", struct.pack("!I", self.written))
            self.written = 0

    def read(self):
        try:
            data = self.socket.recv(min(self.credit, 65536))
        except EnvironmentError as error:
            if error.errno == errno.EAGAIN:
                return
            data = b""
        self.is_drained = not data
        self.credit -= len(data)
        self.reply(b"D" if data else b"E", data)


def open_tcp(number, port, host):
    try:
        found = socket.getaddrinfo(host, port, 0, socket.SOCK_STREAM)
    except EnvironmentError as error:
        return Stream(number, [], error.strerror)
    Stream(number, [(one[0], one[4]) for one in found])


def handle_frame(kind, number, body):
    stream = streams.get(number)
    if kind == b"P":
        output.append(header.pack(kind, number, 0))
    elif kind == b"U":
        Stream(number, [(socket.AF_UNIX, body)])
    elif kind == b"T":
        open_tcp(number, *body.split(b" ", 1))
    elif stream is None:
        return
    elif kind == b"C":
        stream.close()
    elif kind == b"W":
        stream.credit += struct.unpack("!I", body)[0]
    else:
        stream.pending += body
        stream.is_ending = kind == b"E"
        stream.write()


def handle_frames(data):
    while len(data) >= header.size:
        kind, number, size = header.unpack_from(data)
        end = header.size + size
        if len(data) < end:
            break
        handle_frame(kind, number, data[header.size:end])
        data = data[end:]
    return data


def flush():
    data = b"".join(output)
    del output[:]
    while data:
        data = data[os.write(1, data):]


unparsed = b""
while True:
    flush()
    to_read = [one for one in streams.values() if one.is_open and one.credit and not one.is_drained]
    to_write = [one for one in streams.values() if one.pending or not one.is_open]
    readable, writable, _ = select.select([0] + to_read, to_write, [])
    for one in readable:
        if one != 0:
            one.read()
    for one in writable:
        if one.is_open:
            one.write()
        else:
            one.finish_connecting()
    if 0 in readable:
        unparsed = handle_frames(unparsed + (os.read(0, 262144) or sys.exit()))
