# Finds what "bin/check changed" runs.

# select_changed REVISION: sets $affected to the modules whose tests the differences from a revision can break, and writes the
# sources of those tests to $selection.
select_changed() {
  local all file module sources=()
  all=$(sed -n 's:^ *<module>\(.*\)</module>:\1:p' pom.xml)
  affected=''
  : >"$selection"
  while IFS= read -r file; do
    module=$(awk -v file="$file" 'index(file, $0 "/") == 1' <<<"$all")
    case ${module:+in}:$file in
      :pom.xml | :mvnw | :.mvn/*) affected+=" $all" ;;
      :* | in:*.md) readers_of "${file%%/*}" >>"$selection" ;;
      in:*/src/test/*) if grep -q '<goal>test-jar' "$module/pom.xml"; then sources+=("$module"); else affected+=" $module"; fi ;;
      *) sources+=("$module") ;;
    esac
  done < <(git diff --name-only --no-renames "$1" -- && git ls-files --others --exclude-standard)
  if [ ${#sources[@]} -gt 0 ]; then affected+=" $(with_dependents "${sources[@]}")" || return; fi
  affected=$(tr -s ' ' '\n' <<<"$affected" | sed '/^$/d' | sort -u | paste -sd ' ' -)
  for module in $affected; do git ls-files --cached --others --exclude-standard -- "$module/src/test/*Test.java"; done >>"$selection"
}

# readers_of NAME: prints the tests that name a file or directory at the top of the checkout. A fixture stands for its package.
readers_of() {
  git grep -l --untracked -e "\"$1[\"/]" -- '*/src/test/*.java' | while IFS= read -r file; do
    case $file in *Test.java) echo "$file" ;; *) find "${file%/*}" -maxdepth 1 -name '*Test.java' ;; esac
  done
}

# with_dependents MODULE ...: the two profiles add the dependencies that only their tests have.
with_dependents() {
  local output module
  output=$(./mvnw validate -Psystem,browser -pl "$(IFS=, && echo "$*")" --also-make-dependents -Dorg.slf4j.simpleLogger.defaultLogLevel=info) ||
    { echo "$output" >&2 && return 1; }
  # Maven names the POM of each module by its whole path, except for the first.
  echo "$@"
  for module in $all; do if grep -q " from .*/$module/pom.xml$" <<<"$output"; then echo "$module"; fi; done
}
