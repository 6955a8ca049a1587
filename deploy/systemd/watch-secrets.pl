# Runs COMMAND whenever SOURCE or its MIRROR has changed. See controller/adapters/secrets/secrets-mirror.ts.
# Perl, because a shell cannot wait for inotify or stat a file without starting a process. It needs only perl-base.
use strict;
use warnings;

my ($inotify_init1, $inotify_add_watch, $source, $mirror, @command) = @ARGV;
# Polling finds what inotify does not report, such as a swapped link further up, or everything if inotify is exhausted.
my $poll_seconds = 0.9;
my $retry_seconds = 10;
# IN_MODIFY, IN_ATTRIB, IN_MOVE, IN_CREATE and IN_DELETE.
my $changes = 0x3c6;
my $inotify = syscall($inotify_init1, 0);
my ($events, $descriptors) = (undef, '');
vec($descriptors, $inotify, 1) = 1 if $inotify >= 0 && open($events, '<&=', $inotify);

# Describes everything under a path, following links, and watches it if it is in the source.
sub stamp {
  my ($path, $is_source, @parents) = @_;
  syscall($inotify_add_watch, $inotify, $path, $changes) if $is_source && (-f $path || -d _);
  my ($device, $inode, $size, $changed) = (stat $path)[0, 1, 7, 10];
  return '' unless defined $inode && (-f _ || -d _);
  my $id = "$device:$inode";
  # Times are in whole seconds, so a file that has just changed may change again under the same time.
  return "$path $id $size $changed " . ($is_source && abs(time - $changed) < 2 ? rand : '') if -f _;
  return $path if grep { $_ eq $id } @parents;
  opendir(my $folder, $path) or return $path;
  my @names = sort grep { !/^\.(\.|git)?\z/ } readdir $folder;
  return join "\0", $path, map { stamp("$path/$_", $is_source, @parents, $id) } @names;
}

my ($copied, $copied_at, %reported) = ('', 0);
while (1) {
  # Taken first, so that a change during the pass triggers another.
  my $original = stamp($source, 1);
  if ($original . stamp($mirror, 0) ne $copied || (%reported && abs(time - $copied_at) >= $retry_seconds)) {
    local $SIG{TERM} = sub { wait; exit };
    open(my $pass, '-|', @command) or die "$command[0] cannot be started: $!\n";
    my @problems = <$pass>;
    close $pass or exit 1;
    print STDERR grep { !$reported{$_} } @problems;
    ($copied, $copied_at, %reported) = ($original . stamp($mirror, 0), time, map { $_ => 1 } @problems);
  }
  sysread($events, my $ignored, 65536) if select(my $ready = $descriptors, undef, undef, $poll_seconds) > 0;
}
