title: Power fences
reasons:
  FenceFailing:
    title: A fence does not work
    meaning: The fence gave no usable answer twice in a row. It is still tried in a failover, but `worstDowntime` no longer counts on it.
    remedy: Fix what the message names, such as a key, a password or an address.
    advice: safe
    repaired: { ground: reach }
  FenceSlow:
    title: A fence is too slow for its timeout
    meaning: Two checks in a row took more than a third of `fence.timeoutSeconds`, so a power-off may not be confirmed in time. The fence is still used.
    remedy: Raise `fence.timeoutSeconds`, or find out what slows the device.
    repaired: { ground: choice }
  FenceWrong:
    title: A fence calls a running node off
    meaning: The fence said that its node is off while that node answered. It gets no order and gives no proof until it calls the running node on.
    remedy: Point it at the machine on which the node runs now.
    repaired: { ground: choice }
  FenceMisdirected:
    title: A fence points at another node
    meaning: Another node went off when this fence was ordered, or when it began to say off. Neither node's fence is used.
    remedy: Correct the fences in the spec. If the mistake was elsewhere, run `understudy drill power-off`.
    repaired: { ground: choice }
  FencesIdentical:
    title: Two nodes have the same fence
    meaning: The fences of two nodes switch or ask about the same machine. Neither is used.
    remedy: Give each node's fence its own ID or address.
    repaired: { ground: choice }
  FenceFailed:
    title: A fence has failed to power a node off
    meaning: A power-off was refused, or not confirmed within `fence.timeoutSeconds`. The lease still applies.
    remedy: Fix what the message names. If the failover waits, power the node off yourself and run `understudy confirm-off NODE`.
    repaired:
      partly: repeats the order while the node is silent
      ground: reach
  PowerOffPending:
    title: A node may still be powered off
    meaning: The node answers again, but an order to power it off was sent and not confirmed. If it is the primary, it hands over. The finding ends when the node goes off or reboots, or five minutes after the order's timeout.
    remedy: Wait, or look for the order among the device's tasks. If the device is only slow, raise `fence.timeoutSeconds`.
    repaired: { ground: transient }
  WrongNodeSwitchedOff:
    title: A fence has switched the wrong node off
    severity: critical
    meaning: The controller ordered one node off, and another one went dark.
    remedy: Power it on, unless the controller does. Then correct the fences.
    advice: safe
    repaired:
      partly: powers it on through an agent or `fence.powerOn`
      left: a fence without that command
      ground: reach
