# Carries connections to services over standard input and output. relay-frames.ts describes the protocol, and relay.py
# is the same program for hosts without Perl. It must run on Perl 5.16 with no module beyond Debian's perl-base.
use strict;
use Errno qw(EAGAIN EINPROGRESS);
use Fcntl qw(F_SETFL O_NONBLOCK);
use Socket qw(:DEFAULT getaddrinfo IPPROTO_TCP TCP_NODELAY);

my ($name, $mark, $window, $root, $owned) = @ARGV;
my ($input, $output, %streams) = ("", "\n$mark\n");
$0 = $name;
$SIG{PIPE} = "IGNORE";

# Symbolic links such as /var/run must resolve inside a container, and peer authentication expects the socket's owner.
if ($root ne "/") {
  chroot($root) && chdir("/") or die "$!\n";
  my @file = stat($owned) or die "$!\n";
  ($<, $>) = @file[4, 4];
}

sub reply {
  $output .= pack("a N N/a*", $_[0], $_[1], $_[2] // "");
}

sub connect_next {
  my ($id, $problem) = @_;
  my $stream = $streams{$id};
  while (my $address = shift @{ $stream->{addresses} }) {
    my $socket;
    if (socket($socket, $address->{family}, SOCK_STREAM, 0) && fcntl($socket, F_SETFL, O_NONBLOCK)) {
      setsockopt($socket, IPPROTO_TCP, TCP_NODELAY, 1) if $address->{family} != AF_UNIX;
      return $stream->{socket} = $socket if connect($socket, $address->{addr}) || $! == EINPROGRESS;
    }
    $problem = "$!";
  }
  delete $streams{$id};
  reply("F", $id, $problem);
}

sub open_stream {
  my ($id, $problem, @addresses) = @_;
  $streams{$id} = { addresses => \@addresses, pending => "", credit => $window, written => 0 };
  connect_next($id, "$problem");
}

sub finish_connecting {
  my ($id) = @_;
  my $stream = $streams{$id};
  $! = unpack("i", getsockopt($stream->{socket}, SOL_SOCKET, SO_ERROR));
  return connect_next($id, "$!") if $!;
  $stream->{is_open} = 1;
  reply("O", $id);
}

sub write_socket {
  my ($id) = @_;
  my $stream = $streams{$id};
  my $count = syswrite($stream->{socket}, $stream->{pending});
  # As sshd does, discard what a service no longer takes. Its last answer can still be read.
  $count //= $! == EAGAIN ? 0 : length $stream->{pending};
  substr($stream->{pending}, 0, $count, "");
  shutdown($stream->{socket}, 1) if $stream->{is_ending} && $stream->{pending} eq "";
  return if ($stream->{written} += $count) < $window / 4;
  reply("W", $id, pack("N", $stream->{written}));
  $stream->{written} = 0;
}

sub read_socket {
  my ($id) = @_;
  my $stream = $streams{$id};
  my $count = sysread($stream->{socket}, my $bytes, $stream->{credit} < 65536 ? $stream->{credit} : 65536);
  return if !defined $count && $! == EAGAIN;
  $stream->{is_drained} = !$count;
  $stream->{credit} -= $count;
  reply($count ? "D" : "E", $id, $bytes);
}

sub handle_frame {
  my ($type, $id, $body) = @_;
  return reply("P", $id) if $type eq "P";
  return open_stream($id, "", { family => AF_UNIX, addr => pack_sockaddr_un($body) }) if $type eq "U";
  if ($type eq "T") {
    my ($port, $host) = split(/ /, $body, 2);
    return open_stream($id, getaddrinfo($host, $port, { socktype => SOCK_STREAM }));
  }
  my $stream = $streams{$id} or return;
  return delete $streams{$id} if $type eq "C";
  return $stream->{credit} += unpack("N", $body) if $type eq "W";
  $stream->{pending} .= $body;
  $stream->{is_ending} = $type eq "E";
  write_socket($id);
}

sub read_frames {
  sysread(STDIN, $input, 262144, length $input) or exit;
  while (length $input >= 9) {
    my ($type, $id, $size) = unpack("a N N", $input);
    return if length $input < 9 + $size;
    handle_frame($type, $id, substr(substr($input, 0, 9 + $size, ""), 9));
  }
}

while (1) {
  substr($output, 0, syswrite(STDOUT, $output) || exit, "") while length $output;
  my ($readable, $writable) = ("", "");
  vec($readable, 0, 1) = 1;
  for my $stream (values %streams) {
    my $descriptor = fileno $stream->{socket};
    vec($readable, $descriptor, 1) = 1 if $stream->{is_open} && $stream->{credit} && !$stream->{is_drained};
    vec($writable, $descriptor, 1) = 1 if !$stream->{is_open} || length $stream->{pending};
  }
  next if select($readable, $writable, undef, undef) < 1;
  my @to_read = grep { vec($readable, fileno $streams{$_}{socket}, 1) } keys %streams;
  my @to_write = grep { vec($writable, fileno $streams{$_}{socket}, 1) } keys %streams;
  read_socket($_) for @to_read;
  $streams{$_}{is_open} ? write_socket($_) : finish_connecting($_) for @to_write;
  read_frames() if vec($readable, 0, 1);
}
