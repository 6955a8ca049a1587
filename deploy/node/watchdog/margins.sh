# The watchdog's margins, in hundredths of a second. test/architecture/watchdog-margins.test.ts holds them against the times
# that the controller relies on (reconcilers/fencing/watchdog-times.ts).

# By how much a replica extends a short lease, and a long one whose renewal still runs.
short_extension=500 long_extension=700

# What must be left of the renewal or the lease for each kind of work:
# Replicas are sampled from here on. An extension from an earlier sample would end before the renewal.
sampling_margin=800
# A rest, whose slower timer fires every 3 s.
rest_margin=350
# A whole second between two checks. Below it, they come twice as often.
pause_margin=350
# A question to a peer, which may take 2 s, or several to this node's Redis.
slow_work_margin=300
# A lookup, which may take 1 s.
lookup_margin=150

# With less time than this until the programs are killed, each step before the kill gets half of its limit.
unhurried_stop=280
# A waker that Redis has not answered for so long cannot be relied on.
waker_silence=500
# How long a primary whose promised waker is locked out may be without a renewal and a replica: as long as a hold lasts.
alone_limit=250
# A stop that has failed shows after so long: Redis first waits 10 s for its replicas, with writes paused.
stop_limit=1100
