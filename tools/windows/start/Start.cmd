@echo off
rem Double-click this file to open the menu, or drop a map or a ticket machine export on it.
title journeysim
if exist "%~dp0program\python.exe" goto ready
echo.
echo   This file is still inside the zip. Close this window, right-click the zip,
echo   choose "Extract All...", and double-click Start in the new folder.
echo.
chcp 65001 >nul
type "%~f0" | findstr /b "::"
pause
exit /b 1
:ready
"%~dp0program\python.exe" "%~dp0program\menu.py" %*
if errorlevel 1 pause
exit /b
::   请先解压：关闭本窗口，右键单击压缩包，选择“全部解压缩”，再双击新文件夹里的 Start。
