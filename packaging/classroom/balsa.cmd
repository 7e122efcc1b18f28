@echo off
rem Starts Balsa on Windows, for the commands that need no POSIX system.
rem
rem BALSA_JAVA_HOME  the JDK (25 or later); by default Balsa looks for one
rem BALSA_JAVA_OPTS  additional JVM options, separated by spaces
rem
rem A path can contain parentheses, ampersands and exclamation marks. This script therefore quotes every path, and uses
rem neither blocks nor delayed expansion.
setlocal EnableExtensions DisableDelayedExpansion
set "root=%~dp0"
if not exist "%root%lib\balsa.jar" goto not_unpacked
for %%c in (code init check submit) do if "%~1 %~2"=="lab %%c" goto find_jdk
for %%c in (page run faq help --help version --version) do if "%~1"=="%%c" goto find_jdk
if not "%~1"=="" >&2 echo This command needs WSL2: https://learn.microsoft.com/windows/wsl/install
if not "%~1"=="" >&2 echo In its Linux terminal, install a JDK 25, unpack the ZIP, and run: sh balsa doctor
>&2 echo These commands run on Windows without WSL2:
>&2 echo   .\balsa.cmd page             opens the interactive lesson
>&2 echo   .\balsa.cmd run FILE.java    runs a program that uses Balsa
>&2 echo   .\balsa.cmd lab code         lets you write Raft yourself
>&2 echo   .\balsa.cmd lab init         creates your lab directory
>&2 echo   .\balsa.cmd lab check        checks that directory
>&2 echo   .\balsa.cmd lab submit       packs your work
exit /b 2

:find_jdk
set "jdk="
if not defined BALSA_JAVA_HOME goto search
set "candidate=%BALSA_JAVA_HOME:"=%"
call :consider
if defined jdk goto start
>&2 echo Balsa needs JDK 25 or newer, but BALSA_JAVA_HOME is not the directory of one.
exit /b 2

:search
set "candidate=%JAVA_HOME%"
call :consider
for %%j in (javac.exe) do set "candidate=%%~dp$PATH:j.."
call :consider
for %%v in ("Eclipse Adoptium" Java Microsoft "Amazon Corretto" Zulu) do call :search_vendor %%v
for /d %%d in ("%USERPROFILE%\.jdks\*") do set "candidate=%%~d" & call :consider
if defined jdk goto start
>&2 echo Balsa needs JDK 25 or newer, but none was found. Install one from
>&2 echo https://adoptium.net, or set BALSA_JAVA_HOME to its directory.
exit /b 2

:start
rem Java rejects a path with quotes, which PATH may contain.
set "PATH=%PATH:"=%"
set "options=-XX:+UseSerialGC -XX:TieredStopAtLevel=1 --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=deny"
if "%~1 %~x2"=="run .java" if exist "%~2" goto run_source
"%jdk%\bin\java.exe" %options% %BALSA_JAVA_OPTS% "-Dbalsa.page=%root%lib\page\index.html" "-Dbalsa.challenges=%root%lib\page\challenges.jar" -jar "%root%lib\balsa.jar" %*
exit /b %errorlevel%

:run_source
rem SHIFT does not change the list of all arguments, and copying them one by one would split them at commas and equal signs.
set arguments=%*
"%jdk%\bin\java.exe" %options% "-Djava.util.logging.config.file=%root%bin\run-logging.properties" -cp "%root%lib\balsa.jar" %BALSA_JAVA_OPTS% %arguments:*run=%
exit /b %errorlevel%

:not_unpacked
>&2 echo Extract the whole ZIP file first, and run balsa.cmd in the new directory.
exit /b 2

:search_vendor
for /d %%d in ("%ProgramFiles%\%~1\*") do set "candidate=%%~d" & call :consider
exit /b

rem Sets jdk to the candidate, if that is the first JDK 25 or later. As an argument of CALL, its path would be expanded again.
:consider
if defined jdk exit /b
if not exist "%candidate%\bin\javac.exe" exit /b
if not exist "%candidate%\release" exit /b
set "release=0"
for /f "usebackq tokens=1,2 delims==" %%a in ("%candidate%\release") do if "%%a"=="JAVA_VERSION" set release=%%b
set release=%release:"=%
for /f "delims=.-+" %%a in ("%release%") do set "release=%%a"
if %release% geq 25 set "jdk=%candidate%"
exit /b
