#!/bin/sh
# Runs before each start of Redis, and writes the start settings into its config file. These are the settings
# that Redis takes only at start: TLS, the modules, and the chart's startConfig. The rest of the file is the
# controller's, which saves it with CONFIG REWRITE.
#
# They are not passed as options or as an include, because CONFIG REWRITE would copy them into the file. A
# removed setting would then stay, and a module would load twice.
#
# Reads: START_SETTINGS and MODULE_SETTINGS from the pod's template, and $config (common.sh).
# Sets: $hooks (the folder of these scripts), $record and $module_names, for the functions below.
set -eu
# shellcheck source-path=SCRIPTDIR
. "${0%/*}/common.sh"
hooks=${0%/*}
# The file's first line is a comment, which CONFIG REWRITE keeps. It records a checksum and the names of the
# start settings, so that the next start can remove them: "# Start settings: 3fa9…c1 databases|io-threads|".
record='# Start settings:'
# Matches loadmodule and the settings of modules. The saved ones are removed whenever the start settings
# change, because Redis does not start with the setting of a module that it has not loaded.
module_names='loadmodule|[^ #]*\.[^ ]*|(search|ts|bf|cf)-[^ ]*'

# Prints the settings on stdin without comments, and with each include replaced by its files' settings.
with_includes() {
  while read -r name value || [ -n "$name" ]; do
    case $name in
      '' | '#'*) ;;
      include) for file in $(echo "$value" | tr -d "\"'"); do (with_includes <"$file"); done ;;
      *) printf '%s %s\n' "$name" "$value" ;;
    esac
  done
}

# Prints a loadmodule line for each module in these folders, as the entrypoints of redis:8 and of
# valkey-bundle would load them.
image_modules() {
  for module in /usr/local/lib/redis/modules/*.so /usr/lib/valkey/*.so; do
    if [ -f "$module" ] && [ -s "$module" ] && [ -r "$module" ]; then echo "loadmodule $module"; fi
  done
}

# Prints all start settings: TLS, the modules, and the user's own. A kustomization may add modules.conf and
# start.conf instead of the template's variables.
start_settings() {
  tls_settings 6379
  if [ -n "${MODULE_SETTINGS-}" ]; then printf %s "$MODULE_SETTINGS" | with_includes
  elif [ -e "$hooks/modules.conf" ]; then with_includes <"$hooks/modules.conf"
  else image_modules; fi
  printf %s "${START_SETTINGS-}" | with_includes
  if [ -e "$hooks/start.conf" ]; then with_includes <"$hooks/start.conf"; fi
}

# Prints the names of the settings as alternatives of a regular expression: "databases|io-threads|". sed drops
# empty lines, keeps the first word, and escapes special characters. Of a user or role line it keeps two
# words, such as "user NAME", so that other users and the roles that they need are not removed with it.
names_in() { # SETTINGS
  printf '%s\n' "$1" | sed -E '/^$/d; s/^(user [^ ]+|role [^ ]+|[^ ]+).*/\1/; s/[][\.*^$+?(){}|]/\\&/g' | sort -u | tr '\n' '|'
}

# Prints the config file without those names, the modules and the $record line. For a new volume, it prints
# only the password.
saved_settings() { # NAMES_TO_OMIT
  if [ -s "$config" ]; then
    grep -viE "^($1$module_names|$record) " "$config" || [ $? = 1 ]
  else
    password_setting
  fi
}

# "CHECKSUM NAMES" of the previous start, or nothing.
previous=$(sed -n "s/^$record //p" "$config" 2>/dev/null || :)
settings=$(start_settings)
checksum=$(printf %s "$settings" | sha256sum | cut -c 1-16) names=$(names_in "$settings")
# An ordinary start writes nothing, so it works on a full volume.
[ "${previous%% *}" != "$checksum" ] || exit 0
# The new file: the $record line, the start settings, and the old file without their present and former names.
text=$(printf '%s\n' "$record $checksum $names" "$settings" && saved_settings "$names${previous#* }")
replace_config "$text"
