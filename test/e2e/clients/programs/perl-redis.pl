# Redis.pm, as its README has it. What the environment says: see client-run.ts.
use strict;
use warnings;
use Redis;

$| = 1;
# To write to a connection that the server has closed would end the program without a word.
$SIG{PIPE} = 'IGNORE';
my $place = "$ENV{HOST}:$ENV{PORT}";
my @to = $ENV{BY} eq 'sentinel' ? (sentinels => [$place], service => $ENV{NAME}) : (server => $place);
# Without reconnect it never comes back; without the timeouts, a host that falls silent would be waited for.
my %settings = (password => $ENV{PASSWORD}, reconnect => 60, every => 5_000, cnx_timeout => 1, read_timeout => 1);
my $client = Redis->new(@to, %settings);
for (my $count = 1; ; $count++) {
    until (eval { $client->rpush($ENV{KEY}, $count) }) {
        my ($why) = split /\n/, $@;
        print "no $count $why\n";
        # After that it does not try again by itself.
        $client = eval { Redis->new(@to, %settings) } // $client if $why =~ /Not connected/;
        select undef, undef, undef, 0.005;
    }
    print "ok $count\n";
    select undef, undef, undef, 0.005;
}
