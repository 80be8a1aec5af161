export { default } from 'vitepress/theme-without-fonts';
import './colors.css';
import './page.css';
import './diagram.css';
import './home.css';
