# usage: perl who-answers.pl INTERFACE IP: asks the network every 20 ms who has the address (ARP, and IPv6's neighbour discovery).
# Prints "MILLISECONDS MAC" for each answer, with the time of the question: two lines with one time are two machines that have
# the address at once.
use strict;
use warnings;
use Socket qw(:DEFAULT inet_pton pack_sockaddr_in6);
use Time::HiRes qw(time);

my ($interface, $ip) = @ARGV;
$| = 1;
my $link = `ip -o link show dev $interface`;
my ($index) = $link =~ /^(\d+):/;
my ($mac) = $link =~ m{link/ether (\S+)};
my $own = pack 'H12', $mac =~ s/://gr;
my ($wire, $ask, $answer) = $ip =~ /:/ ? ipv6() : ipv4();
while (1) {
    my $asked = time;
    $ask->();
    while ((my $left = $asked + 0.02 - time) > 0) {
        my $ready = '';
        vec($ready, fileno($wire), 1) = 1;
        next unless select $ready, undef, undef, $left;
        recv $wire, my $frame, 128, 0;
        my $from = $answer->($frame);
        printf "%.0f %s\n", $asked * 1000, join ':', unpack '(H2)6', $from if defined $from;
    }
}

# Each gives a socket, what asks there, and what takes a machine's address out of its answer. An announcement answers nobody.
sub ipv4 {
    my ($all, $wanted) = ("\xff" x 6, inet_aton($ip));
    socket my $wire, 17, SOCK_RAW, unpack 'S', pack 'n', 0x0806 or die "no raw socket: $!";
    bind $wire, pack('SnlSCCa8', 17, 0x0806, $index, 1, 0, 6, '') or die "cannot listen on $interface: $!";
    my $question = pack 'a6a6n nnCCn a6a4a6a4', $all, $own, 0x0806, 1, 0x0800, 6, 4, 1, $own, "\0" x 4, "\0" x 6, $wanted;
    my $place = pack 'SnlSCCa8', 17, 0x0806, $index, 1, 0, 6, $all;
    return $wire, sub { send $wire, $question, 0, $place }, sub {
        my ($operation, $from, $address, $to) = unpack 'x20 n a6 a4 a6', $_[0];
        return $operation == 2 && $address eq $wanted && $to eq $own ? $from : undef;
    };
}

sub ipv6 {
    my $wanted = inet_pton(AF_INET6, $ip);
    socket my $wire, AF_INET6, SOCK_RAW, 58 or die "no raw socket: $!";
    # Hop limit 255, and the interface: others take no such question.
    setsockopt $wire, 41, 18, pack 'i', 255;
    setsockopt $wire, 41, 17, pack 'i', $index;
    my $question = pack 'CCnNa16CCa6', 135, 0, 0, 0, $wanted, 1, 1, $own;
    my $group = inet_pton(AF_INET6, 'ff02::1:ff00:0');
    substr $group, 13, 3, substr $wanted, 13, 3;
    my $place = pack_sockaddr_in6(0, $group, $index);
    return $wire, sub { send $wire, $question, 0, $place }, sub {
        return if length $_[0] < 32;
        my ($type, $flags, $address, $from) = unpack 'C x3 N a16 x2 a6', $_[0];
        return $type == 136 && $flags & 0x40000000 && $address eq $wanted ? $from : undef;
    };
}
