# Validates and dispatches the commands of the controller.

main() {
  local verb epoch end here terms deadline redis_port peers word unit pids
  verb=${1-}
  [ $# = 0 ] || shift
  printf '%s\n' "$protocol"
  if [ "$verb" = hello ]; then
    printf 'mode %s\n' "$mode"
    [ "$mode" = piped ] || printf 'serves looks\nserves orders\nserves clock\n'
    finish 'done'
  fi
  enter_group "${1-}"
  shift
  case $verb in
    observe)
      raise_priority
      observe find_lasting_facts "$@"
      ;;
    # A renewal names an uptime, so the controller needs one while systemd holds up the probes.
    clock)
      boot_here
      uptime_now
      printf 'clock %s %s\n' "$boot" "$up"
      ;;
    start | stop)
      [ $# -ge 2 ] || bad "$verb needs an epoch and units"
      epoch=$1
      shift
      need_units "$@"
      allow_units "$@"
      under "$epoch"
      forget_suspended
      "${verb}_units" "$@"
      ;;
    examine)
      [ $# -ge 1 ] || bad 'examine needs the unit of Redis'
      need service "$1" 'the unit of Redis'
      examine "$@"
      ;;
    containers)
      need_units "$@"
      allow_units "$@"
      expect_own_redis
      policies=$lib/restart-policies
      tell_containers "$@"
      ;;
    reach) tell_reached 1 "$@" ;;
    clients)
      for word; do need number "$word" 'a port'; done
      tell_clients "$@"
      ;;
    log)
      [ $# = 1 ] || bad 'log needs a unit'
      need_units "$1"
      allow_units "$1"
      tell_log "$1"
      ;;
    # Of a drill.
    kill)
      [ $# -ge 2 ] || bad 'kill needs an epoch and units'
      epoch=$1
      shift
      need_units "$@"
      for word; do allowed redis-unit "$word" || allow_units "$word"; done
      under "$epoch"
      for unit; do
        unit_processes "$unit"
        systemd kill -s KILL -- "$unit" 2>/dev/null
        # Of a container, systemd reaches only the client.
        signal_processes KILL
      done
      ;;
    begin-stop | warm | shut-out | watch-gate)
      [ $# -ge 2 ] || bad "$verb needs an epoch and units"
      epoch=$1
      shift
      need_units "$@"
      allow_units "$@"
      under "$epoch"
      forget_suspended
      case $verb in
        begin-stop) clear_ended "$@"; begin_stop "$@" ;;
        warm) warm_units "$@" ;;
        shut-out) shut_out "$@" ;;
        watch-gate) watch_gates "$@" ;;
      esac
      ;;
    # What is done for the node as a whole: hostCommands in reconcilers/action.ts.
    stop-redis | stop-replaced | start-redis | make-room | stop-full | assign-standby | allow-stop | expect-address)
      [ $# = 2 ] || bad "$verb needs an epoch and a unit"
      need service "$2" 'the unit of Redis'
      allow_redis "$2"
      under "$1"
      case $verb in
        stop-redis) stop_redis "$2" ;;
        stop-replaced) stop_replaced "$2" ;;
        start-redis) start_as_found "$2" ;;
        make-room) make_room ;;
        stop-full) stop_full "$2" ;;
        assign-standby) assign_standby ;;
        allow-stop) rm -f "$run/leaving" ;;
        expect-address) expect_address "$2" ;;
      esac
      ;;
    copy)
      [ $# = 5 ] || bad 'copy needs an epoch, a number, a path, a history and an offset'
      need number "$2" 'the number of copies'
      need path "$3" 'the path'
      allow_path "$3"
      need history "$4" 'the history'
      need number "$5" 'the offset'
      under "$1"
      # The number is ignored: any snapshot may be the only copy of a write.
      begin_copy "${1%%/*}" "$root$3" "$4" "$5"
      # Other orders do not wait for it.
      exec 9>&-
      await_copy
      ;;
    # Of a copy that a failover kept, to somebody who wants single keys of it back.
    read-copy)
      [ $# = 1 ] || bad 'read-copy needs a path'
      need path "$1" 'the path'
      { [ "$root${1%/*}" = "$lib/preserved" ] && [ -f "$root$1" ]; } || refuse NoSuchCopy "there is no copy $1"
      printf 'size %s\n' "$(stat -c %s "$root$1")"
      exec cat "$root$1"
      ;;
    remove-copy)
      [ $# = 1 ] || bad 'remove-copy needs a path'
      need path "$1" 'the path'
      remove_copy "$1"
      ;;
    save-start) save_start "$@" ;;
    role-at-start)
      [ $# = 1 ] || bad 'role-at-start needs the path of redis.conf'
      need path "$1" 'the path'
      print_start "$1"
      ;;
    config-leftovers)
      case $# in 1) ;; 2) need path "$2" 'the path' ;; *) bad 'config-leftovers needs the unit of Redis, and may name redis.conf' ;; esac
      need service "$1" 'the unit of Redis'
      allow_redis "$1"
      with_config_unit print_leftovers "${2-$(config_file_of "$1")}"
      ;;
    check)
      [ $# -ge 2 ] || bad 'check needs an epoch and units'
      epoch=$1
      shift
      need_units "$@"
      for word; do allow_more check "$word"; done
      under "$epoch"
      run_checks "$@"
      ;;
    save-password)
      [ $# = 2 ] || bad 'save-password needs the name of a file and the port of Redis'
      need number "$2" 'the port of Redis'
      save_password "$1" "$2"
      ;;
    rehearsal) rehearsal "$@" ;;
    # Of a program that hangs, its page takes as long as it may: so this is never asked over the held channel.
    sign-of-life)
      [ $# = 2 ] || bad 'sign-of-life needs a kind and a place'
      case $1 in
        file) need path "$2" 'the path' ;;
        http) need url "$2" 'the URL' ;;
        *) bad "there is no source $1" ;;
      esac
      allow_more heartbeat "$2"
      case $1 in file) sign_in_file "$2" ;; http) sign_in_page "$2" ;; esac
      ;;
    arm)
      [ $# -ge 7 ] || bad 'arm needs more words'
      need seconds "$2" 'the end of the lease'
      need boot "$3" 'the boot id'
      need terms "$4" 'the name of the terms'
      need number "$5" 'the deadline'
      need number "$6" 'the port of Redis'
      need peers "$7" 'the list of peers'
      epoch=$1 end=$2 here=$3 terms=$4 deadline=$5 redis_port=$6 peers=$7
      shift 7
      need_units "$@"
      allow_units "$@"
      boot_here
      [ "$here" = "$boot" ] || refuse OtherBoot 'the machine has restarted since'
      under "$epoch"
      arm "$end" "$terms" "$deadline" "$redis_port" "$peers" "$@"
      ;;
    disarm)
      [ $# = 1 ] || bad 'disarm needs an epoch'
      under "$1"
      disarm
      ;;
    *) bad "there is no verb $verb" ;;
  esac
  finish 'done'
}
