# Reads the output of read_config, and prints the PART that merge_config (config.sh) asks for. read_user is in
# redis-config.sh.
#
# An input line is FILE LINE ORIGIN NAME ARGUMENT..., such as "/etc/redis/redis.conf 12 written port 6379".
# FILE is - for the command line, the name "#unread" stands for a file that could not be read, \c is an empty
# argument, and \0OOO is a byte in octal. PRIMARY is - on the primary itself, and GUARD with the resync guard
# off. `differs` is set if Redis must start from a corrected copy of the config.
BEGIN {
  login = ENVIRON["LOGIN"]
  outdated = ENVIRON["PASSWORDS"] == "outdated"
  # Redis refuses to remove a hash that the user lacks.
  while ((getline < (ENVIRON["FOLDER"] "/passwords")) > 0) revoked = revoked " " $1 " !" substr($1, 2)
  while ((getline < (ENVIRON["FOLDER"] "/directives")) > 0) {
    if ($1 == "#" && $2 == "memory") { running_limit = $3; used_bytes = $4 }
    if ($1 == "user") recorded[$2] = $0
    else if ($1 != "#") out["own"] = out["own"] $0 "\n"
    if ($1 == "user" && $2 == login) for (at = 3; at <= NF; at++) if ($at ~ /^#/) hashes = hashes " " $at
  }
  if ((getline noted_limit < (ENVIRON["FOLDER"] "/file-limit")) <= 0) noted_limit = ""
  if (login == "default") recorded[login] = "user default on ~* &* +@all" hashes
}

# Returns an argument of read_config as a config file spells it.
function spelled(word,   at, text, byte) {
  if (word == "\\c") return "\"\""
  if (word !~ /[\\"']/) return word
  for (at = 1; at <= length(word); at++) {
    byte = substr(word, at, 1)
    if (byte == "\\") {
      byte = "\\" sprintf("x%02x", substr(word, at + 2, 1) * 64 + substr(word, at + 3, 1) * 8 + substr(word, at + 4, 1))
      at += 4
    }
    text = text (byte == "\"" ? "\\" : "") byte
  }
  return "\"" text "\""
}

# Returns a size of a config file in bytes: 1k is 1000, and 1kb is 1024.
function in_bytes(size,   power) {
  size = tolower(size)
  power = match(size, /[kmg]/) ? index("kmg", substr(size, RSTART, 1)) : 0
  return size * (size ~ /b$/ ? 1024 : 1000) ^ power
}

$4 == "maxmemory" { file_limit = in_bytes($5) }
$4 == "#unread" { unread = 1 }
$4 == "aclfile" { has_acl_file = $5 != "\\c" }
$4 ~ /^(master|primary)auth$/ { out["masterauth"] = $5 == "\\c" ? "" : "yes" }
$4 == "requirepass" && login == "default" && !(login in declared) { out["passwords"] = $5 == "\\c" ? "" : ">" $5 }
$4 == "user" && $5 == login {
  read_user(user)
  out["passwords"] = user["passwords"]
}
$1 != "-" && $4 ~ /^(replicaof|slaveof)$/ && ENVIRON["PRIMARY"] == "-" { differs = 1; next }
$1 != "-" && $4 == "user" && $5 ~ /^understudy-replica-/ {
  if (ENVIRON["GUARD"] == "-" ? ($5 in recorded) : tolower($0 " ") ~ / on /) { differs = 1; next }
}
$4 == "user" { declared[$5] = 1 }
$4 == "loadmodule" && $5 ~ /^\// {
  for (at = 4; at <= NF; at++) out["modules"] = out["modules"] spelled($at) (at < NF ? " " : "\n")
}
$1 != "-" && $4 != "include" && NF > 3 {
  line = $4
  for (at = 5; at <= NF; at++) line = line " " spelled($at)
  if ($4 == "user" && $5 == login && outdated) { line = line revoked hashes; differs = 1 }
  out["copy"] = out["copy"] line "\n"
}

END {
  # A primary evicts at once what does not fit. So a limit that was raised at run time stays while the data
  # needs it, unless the file's limit has been edited since Redis last ran with it.
  is_raised = file_limit > 0 && file_limit == noted_limit + 0 && file_limit < running_limit + 0
  out["limit"] = noted_limit == "" || file_limit == running_limit + 0 ? sprintf("%.0f", file_limit) : noted_limit
  if (is_raised && used_bytes + 0 >= 0.9 * file_limit) out["own"] = out["own"] "maxmemory " running_limit "\n"
  # Redis does not start with a user that is declared twice, or beside an ACL file.
  if (has_acl_file) out["passwords"] = "elsewhere"
  else if (!unread) for (name in recorded) if (!(name in declared) && (name != login || outdated)) out["own"] = out["own"] recorded[name] "\n"
  out["copy"] = differs && !unread ? "# Made by Understudy for one start of Redis.\n" out["copy"] : ""
  printf "%s", out[ENVIRON["PART"]]
}
