package ui

import (
	"unicode"

	tea "charm.land/bubbletea/v2"
)

// keyboardRows has letters of other layouts, and the characters of the same keys in the US layout.
var keyboardRows = map[string]string{
	"йцукенгшщзхъфывапролджэячсмитьбю":  `qwertyuiop[]asdfghjkl;'zxcvbnm,.`, // Russian
	"ЙЦУКЕНГШЩЗХЪФЫВАПРОЛДЖЭЯЧСМИТЬБЮ№": `QWERTYUIOP{}ASDFGHJKL:"ZXCVBNM<>#`,
	"іІї": "sS]", // Ukrainian
	"ςερτυθιοπασδφγηξκλζχψωβνμ": "wertyuiopasdfghjklzxcvbnm", // Greek
	"΅ΕΡΤΥΘΙΟΠΑΣΔΦΓΗΞΚΛΖΧΨΩΒΝΜ": "WERTYUIOPASDFGHJKLZXCVBNM",
}

// KeyName returns the name of a key that acts as a command. A Cyrillic or Greek letter stands for the Latin one on the same key.
func KeyName(k tea.KeyPressMsg) string { return latin(k.String()) }

// Normalize returns a key of the kitty keyboard protocol as other terminals report it.
func Normalize(k tea.KeyPressMsg) tea.KeyPressMsg {
	k.Mod &^= tea.ModCapsLock | tea.ModNumLock
	if k.Code == tea.KeyKpEnter {
		k.Code = tea.KeyEnter
	}
	if k.Mod&tea.ModCtrl != 0 && k.BaseCode == 0 && unicode.IsLetter(k.Code) { // not every terminal adds the Latin letter
		k.Code = []rune(latin(string(k.Code)))[0]
	}
	return k
}

func latin(name string) string {
	if len(name) == 1 { // ASCII
		return name
	}
	for letters, row := range keyboardRows {
		for i, letter := range []rune(letters) {
			if name == string(letter) {
				return row[i : i+1]
			}
		}
	}
	return name
}
